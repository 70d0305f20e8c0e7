/** A model-based test of one node: random sequences of operations over all protocols. */
package dev.funes.model;
