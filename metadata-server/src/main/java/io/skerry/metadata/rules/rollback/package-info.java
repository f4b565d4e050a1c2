/// Superseded by `rules.withdrawal`.
@NullMarked
package io.skerry.metadata.rules.rollback;

import org.jspecify.annotations.NullMarked;
