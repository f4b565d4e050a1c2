/// The JSON API behind each page. It checks no permissions; the cluster's servers do.
@NullMarked
package io.skerry.console.api;

import org.jspecify.annotations.NullMarked;
