/// Rows of the change feed.
@NullMarked
package io.skerry.metadata.model.feed;

import org.jspecify.annotations.NullMarked;
