/// Converts the shares of format level 1, which were ACL entries on every inode (ADR 0047).
@NullMarked
package io.skerry.metadata.rules.conversion;

import org.jspecify.annotations.NullMarked;
