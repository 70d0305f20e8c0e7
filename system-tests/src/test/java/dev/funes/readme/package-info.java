/** Tests that run the README's commands against the built distribution. */
@NullMarked
package dev.funes.readme;

import org.jspecify.annotations.NullMarked;
