/// Synchronizes a local folder with a cluster. Start at [io.skerry.sync.folder.FolderSync].
@NullMarked
package io.skerry.sync.folder;

import org.jspecify.annotations.NullMarked;
