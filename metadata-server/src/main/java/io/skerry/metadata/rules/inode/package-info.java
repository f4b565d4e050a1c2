/// Rules for the life cycle of inodes: creation, directory entries, extended attributes, deletion
/// and the trash.
@NullMarked
package io.skerry.metadata.rules.inode;

import org.jspecify.annotations.NullMarked;
