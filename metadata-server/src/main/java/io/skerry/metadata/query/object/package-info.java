/// Reads and listings of S3 objects and multipart uploads.
@NullMarked
package io.skerry.metadata.query.object;

import org.jspecify.annotations.NullMarked;
