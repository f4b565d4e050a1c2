/// Rows of mirror links and sync jobs.
@NullMarked
package io.skerry.metadata.model.mirror;

import org.jspecify.annotations.NullMarked;
