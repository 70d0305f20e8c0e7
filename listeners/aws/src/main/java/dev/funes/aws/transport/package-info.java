/** The HTTP server that passes requests to AWS services. */
@NullMarked
package dev.funes.aws.transport;

import org.jspecify.annotations.NullMarked;
