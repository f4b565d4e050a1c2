/// Commands that write S3 objects, multipart uploads and bucket settings.
@NullMarked
package io.skerry.metadata.command.object;

import org.jspecify.annotations.NullMarked;
