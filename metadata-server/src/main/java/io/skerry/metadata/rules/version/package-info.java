/// File versions: when they are created, under which paths they are listed, who may read them and
/// how long they are kept.
@NullMarked
package io.skerry.metadata.rules.version;

import org.jspecify.annotations.NullMarked;
