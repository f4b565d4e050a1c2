/// Rows of external stores and the packs in them.
@NullMarked
package io.skerry.metadata.model.store;

import org.jspecify.annotations.NullMarked;
