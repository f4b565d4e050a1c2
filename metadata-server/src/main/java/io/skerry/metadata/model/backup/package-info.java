/// Rows of metadata backups and the chunks that they retain.
@NullMarked
package io.skerry.metadata.model.backup;

import org.jspecify.annotations.NullMarked;
