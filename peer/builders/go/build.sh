# build.sh SOURCE METADATA OUTPUT: compiles Go chaincode, from a module or from a GOPATH layout.
. "${0%/*}/../common.sh"
require go
package=$(sed -n 's/.*"[Pp]ath" *: *"\([^"]*\)".*/\1/p' "$2/metadata.json")
# Directories above the source are not part of it. A writable module cache can be deleted.
export GOWORK=off GOFLAGS="-buildvcs=false -modcacherw -trimpath ${GOFLAGS:-}"

cd "$1/src"
if [ ! -f go.mod ] && [ -f "./$package/go.mod" ]; then
  cd "./$package"
  package=.
fi
if [ ! -f go.mod ]; then
  export GO111MODULE=off GOPATH="$1"
elif [ -d vendor ]; then
  GOFLAGS="$GOFLAGS -mod=vendor"
fi
go build -buildmode=exe -o "$3/chaincode" -- "${package:-.}"
[ -x "$3/chaincode" ] || fail "$package is not a main package"
