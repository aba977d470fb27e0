#!/usr/bin/env bash
# Issues certificates for one year, and stores them in two secrets. The first run also creates the CA.
. "$(dirname "$0")/common.sh"
pods=5
[[ -d ${1-} ]] || fail "usage: $0 CA_DIRECTORY. The directory must exist"
secret=$(kubectl get secret jobs-tls --ignore-not-found -o name)
cd -- "$1"
umask 077

# Java accepts only named curves, which are not the default of LibreSSL.
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes)
if [[ ! -e ca.key && ! -e authorities.pem ]]; then
  [[ -z $secret ]] || fail "$1 has no CA, and running pods would refuse a new one. Name the directory with ca.key"
  openssl req -x509 "${new_key[@]}" -days 3650 -subj /CN=jobs -keyout ca.key -out authorities.pem
fi

issue() {
  openssl req "${new_key[@]}" -subj "/CN=$2" -keyout "$2.key" -out "$2.csr"
  echo "subjectAltName=URI:raft://jobs/$1/$2" > "$2.ext"
  openssl x509 -req -in "$2.csr" -CA authorities.pem -CAkey ca.key -CAcreateserial -days 365 -extfile "$2.ext" -out "$2.pem"
}
store() {
  local yaml
  yaml=$(kubectl create secret generic "$@" --from-file=authorities.pem --dry-run=client -o yaml)
  kubectl apply -f - <<< "$yaml"
}

files=()
for ((i = 0; i < pods; i++)); do
  issue node "jobs-$i"
  files+=("--from-file=jobs-$i.pem" "--from-file=jobs-$i.key")
done
issue client ops
store jobs-tls "${files[@]}"
store jobs-tool --from-file=ops.pem --from-file=ops.key
