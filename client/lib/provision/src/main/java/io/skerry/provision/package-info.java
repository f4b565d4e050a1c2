/// Creates clusters and adds servers and users to them. This package writes the files of one node.
@NullMarked
package io.skerry.provision;

import org.jspecify.annotations.NullMarked;
