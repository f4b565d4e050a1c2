/// The JSON API behind the Files page. The cluster's servers check all permissions. IDs are
/// strings, because JavaScript numbers have only 53 bits.
@NullMarked
package io.skerry.console.files;

import org.jspecify.annotations.NullMarked;
