/// Uploads whose content arrives in requests, as from a browser. A file appears only when it is
/// complete, and replaces only the version that the user has agreed to replace.
@NullMarked
package io.skerry.transfer.upload;

import org.jspecify.annotations.NullMarked;
