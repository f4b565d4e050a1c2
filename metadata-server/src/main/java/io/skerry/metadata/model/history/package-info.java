/// Rows of snapshots and file versions, and the earlier row values that they preserve. Start with
/// `RestorePoint`.
@NullMarked
package io.skerry.metadata.model.history;

import org.jspecify.annotations.NullMarked;
