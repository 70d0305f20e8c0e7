/** Verifies the signatures (SigV4) of AWS clients. */
@NullMarked
package dev.funes.aws.auth;

import org.jspecify.annotations.NullMarked;
