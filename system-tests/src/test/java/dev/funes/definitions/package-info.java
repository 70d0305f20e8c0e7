/** Definitions files, together with the clients whose declarations they carry. */
package dev.funes.definitions;
