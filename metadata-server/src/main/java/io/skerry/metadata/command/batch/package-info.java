/// Executes commands in batches and applies the steps common to all of them: deduplication, usage
/// accounting, admission and change feed recording. Start with {@link
/// io.skerry.metadata.command.batch.Batch}.
@NullMarked
package io.skerry.metadata.command.batch;

import org.jspecify.annotations.NullMarked;
