/// Commands that add and remove shares and their ACL entries (ADR 0047).
@NullMarked
package io.skerry.metadata.command.share;

import org.jspecify.annotations.NullMarked;
