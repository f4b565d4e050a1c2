/// Rules that present a directory tree as a bucket of S3 objects (ADR 0050).
@NullMarked
package io.skerry.metadata.rules.object;

import org.jspecify.annotations.NullMarked;
