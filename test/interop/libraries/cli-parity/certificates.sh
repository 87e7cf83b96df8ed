#!/bin/sh
# Writes the certificates and keys that rows.ts names into the current folder.
set -eu

ec='ec -pkeyopt ec_paramgen_curve:P-256'
ca='basicConstraints=critical,CA:true'
loopback='subjectAltName=DNS:localhost,IP:127.0.0.1'
client='extendedKeyUsage=clientAuth'

# issue NAME ISSUER EXTENSION [KEY_TYPE] [DAYS]
issue() {
  signer="-CA $2.pem -CAkey $2.key"
  [ "$1" != "$2" ] || signer="-key $1.key"
  echo "$3" >extensions
  # shellcheck disable=SC2086 # Both variables hold several arguments.
  openssl req -new -noenc -newkey ${4:-$ec} -keyout "$1.key" -subj "/CN=$1" |
    openssl x509 -req $signer -extfile extensions -days "${5:-2}" -out "$1.pem"
  cat "$1.pem" "$2.pem" >"$1-chain.pem"
}

issue root root "$ca"
issue unrelated unrelated "$ca"
issue intermediate root "$ca"
issue sibling root "$ca"
issue server intermediate "$loopback"
issue named root 'subjectAltName=DNS:vault.test,DNS:*.nodes.test,DNS:*.vault-internal'
issue self-signed self-signed "$loopback"
issue expired root "$loopback" "$ec" -1
issue client root "$client"
issue rsa root "$client" rsa:2048
issue ed25519 root "$client" ed25519
issue indirect intermediate "$client"
issue stranger unrelated "$client"

cat unrelated.pem root.pem >bundle.pem
openssl x509 -in root.pem -key root.key -days -1 | cat - root.pem >expired-and-renewed-root.pem
openssl x509 -in root.pem -text >root-with-text.pem
openssl x509 -in root.pem -outform DER >root.der
sed 's/$/\r/' root.pem >root-crlf.pem
{ head -1 root.pem && base64 -w0 root.der && printf '\n%s' "$(tail -1 root.pem)"; } >root-unwrapped.pem
cat root.key root.pem >root-with-key.pem
sed 3d unrelated.pem | cat - root.pem >damaged-and-root.pem
: >empty.pem

mkdir -p folder/nested mounted/..1
cp unrelated.pem folder
cp root.pem folder/nested
cp root.pem client.pem client.key mounted/..1
ln -s ..1 mounted/..data
ln -s ..data/root.pem ..data/client.pem ..data/client.key mounted

cat client.key client.pem >combined.pem
openssl pkey -in rsa.key -traditional >rsa-pkcs1.key
{ openssl ecparam -name prime256v1 && openssl pkey -in client.key -traditional; } >client-sec1.key
openssl pkey -in client.key -aes256 -passout pass:sesame >client-encrypted.key
