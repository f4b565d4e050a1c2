/// Commands that track backups, retain the chunks they need and finalize a restore.
@NullMarked
package io.skerry.metadata.command.backup;

import org.jspecify.annotations.NullMarked;
