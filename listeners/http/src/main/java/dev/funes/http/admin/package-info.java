/** The routes for topics, groups, offsets and the cluster. */
@NullMarked
package dev.funes.http.admin;

import org.jspecify.annotations.NullMarked;
