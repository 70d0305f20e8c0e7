/** The listener for Amazon SQS and SNS clients. */
@NullMarked
package dev.funes.aws;

import org.jspecify.annotations.NullMarked;
