/// The rows of multipart uploads and delete markers, which only S3 clients see.
@NullMarked
package io.skerry.metadata.model.object;

import org.jspecify.annotations.NullMarked;
