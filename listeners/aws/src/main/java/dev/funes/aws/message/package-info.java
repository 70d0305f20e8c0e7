/** The messages of SQS and SNS, and how records store them. */
@NullMarked
package dev.funes.aws.message;

import org.jspecify.annotations.NullMarked;
