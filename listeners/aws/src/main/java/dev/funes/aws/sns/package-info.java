/** The actions of Amazon SNS, and the formats in which its subscribers receive messages. */
@NullMarked
package dev.funes.aws.sns;

import org.jspecify.annotations.NullMarked;
