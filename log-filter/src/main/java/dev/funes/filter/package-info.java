/**
 * Record filters, written in the Common Expression Language (CEL). Each filter is compiled once and
 * evaluated per record within fixed cost limits. Only this package depends on the CEL library.
 */
@NullMarked
package dev.funes.filter;

import org.jspecify.annotations.NullMarked;
