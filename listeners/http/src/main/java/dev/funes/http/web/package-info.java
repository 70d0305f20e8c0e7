/** Routes, requests and responses, independent of the transport. */
@NullMarked
package dev.funes.http.web;

import org.jspecify.annotations.NullMarked;
