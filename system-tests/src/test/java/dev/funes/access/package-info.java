/** Tests that all protocols enforce the same access, with their real clients. */
package dev.funes.access;
