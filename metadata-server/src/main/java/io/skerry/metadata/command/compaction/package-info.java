/// Commands that track compaction progress and commit the extents that workers rewrite.
@NullMarked
package io.skerry.metadata.command.compaction;

import org.jspecify.annotations.NullMarked;
