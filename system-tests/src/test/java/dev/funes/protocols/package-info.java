/** Real clients of all protocols against a cluster of processes. */
package dev.funes.protocols;
