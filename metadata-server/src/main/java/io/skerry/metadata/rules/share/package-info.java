/// Keeps the ACLs in shared directories in line with their shares (ADR 0047).
@NullMarked
package io.skerry.metadata.rules.share;

import org.jspecify.annotations.NullMarked;
