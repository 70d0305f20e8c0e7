/** The actions of Amazon SQS. */
@NullMarked
package dev.funes.aws.sqs;

import org.jspecify.annotations.NullMarked;
