/** The filter policies of subscribers, in the syntax of Amazon SNS. */
@NullMarked
package dev.funes.gateway.policy;

import org.jspecify.annotations.NullMarked;
