# nginx in front of a portal, with a self-signed certificate in portal.crt.
PATH+=:$CARECORD_CACHE/nginx/usr/sbin
url=https://portal.hospital-a.example

fetch() { curl -fsS --cacert portal.crt "$@"; }

# start_nginx CONFIGURATION: returns when the portal answers through it.
start_nginx() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout portal.key -out portal.crt -subj /CN=portal \
    -addext "subjectAltName=DNS:${url#https://}" -addext basicConstraints=CA:FALSE
  cat > nginx.conf <<END
user root; master_process off; pid nginx.pid; events {}
http {
  access_log access.log;
  $(printf '%s_temp_path temporary;' client_body proxy fastcgi uwsgi scgi)
  $(sed -E "s#/etc/ssl/carecord|/var/log/nginx#$WORK#" <<< "$1")
}
END
  nginx -p "$WORK" -e error.log -c nginx.conf
  eventually fetch $url/healthz
}
