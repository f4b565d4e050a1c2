/// Snapshots and file versions: capturing and reclaiming earlier values of rows.
@NullMarked
package io.skerry.metadata.rules.history;

import org.jspecify.annotations.NullMarked;
