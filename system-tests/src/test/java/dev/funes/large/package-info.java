/** Large messages over every protocol, together with the features that store or move them. */
package dev.funes.large;
