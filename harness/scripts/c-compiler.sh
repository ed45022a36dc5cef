#!/bin/sh
# usage: c-compiler.sh
# Prints "broken" if Go's C compiler is installed but cannot compile, as with gcc without the C library's headers.
set -eu

cc=$(cd / && GOTOOLCHAIN=local go env CC)
command -v "${cc%% *}" >/dev/null || exit 0
echo '#include <stdlib.h>' | $cc -fsyntax-only -x c - >/dev/null 2>&1 || echo broken
