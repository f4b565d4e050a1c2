/// The durable state of a sync pair, stored in SQLite.
@NullMarked
package io.skerry.sync.internal.state;

import org.jspecify.annotations.NullMarked;
