/** Requests, results and errors of AWS services, independent of their wire protocol. */
@NullMarked
package dev.funes.aws.api;

import org.jspecify.annotations.NullMarked;
