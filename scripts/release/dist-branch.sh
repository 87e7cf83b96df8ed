#!/usr/bin/env bash
# Adds a commit with the contents of a packed package to the branch `dist`, which installs from a git URL without a
# build. Earlier commits stay, because lock files name them. It leaves the work tree alone and pushes nothing.
#
#   bash scripts/release/dist-branch.sh TARBALL MESSAGE
set -euo pipefail
tarball=${1:?name the tarball that npm pack wrote}
message=${2:?give a commit message}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -xzf "$tarball" -C "$work"
GIT_DIR=$(git rev-parse --absolute-git-dir)
export GIT_DIR GIT_INDEX_FILE=$work/index GIT_WORK_TREE=$work/package
cd "$GIT_WORK_TREE"

# With a `build` or `prepare` script, package managers would install the development dependencies and run it.
npm pkg delete scripts devDependencies overrides

git add --all --force
tree=$(git write-tree)
parent=$(git rev-parse --quiet --verify refs/heads/dist || git rev-parse --quiet --verify refs/remotes/origin/dist || true)
if [ -n "$parent" ] && [ "$tree" = "$(git rev-parse "$parent^{tree}")" ]; then
  commit=$parent
else
  commit=$(git commit-tree ${parent:+-p "$parent"} -m "$message" "$tree")
fi
git update-ref refs/heads/dist "$commit"
echo "$commit"
