/// Derives change feed events and inode back references from the rows that commands change.
@NullMarked
package io.skerry.metadata.rules.feed;

import org.jspecify.annotations.NullMarked;
