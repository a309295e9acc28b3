#!/usr/bin/env bash
# The examples in the help of the everyday commands. A paragraph that begins with "## COMMAND" goes into that command's help.
# The other paragraphs prepare the next examples. A test runs this file from top to bottom in an empty directory.
set -euo pipefail

## network demo
# Create and start the demo network in ./carecord-network
carecord network demo

## network status
carecord network status
# For a script, which also gets a failure status if anything is wrong
carecord network status -o json
# Each node's log is in the network directory
tail "${CARECORD_DIR:-carecord-network}/logs/hospital-a.log"

## identity list
carecord identity list

## identity register
carecord identity register maria --role patient --organisation HospitalA

echo "Haemoglobin 11.2 g/dL" >result.txt

## record add
# A patient stores her own file
carecord record add result.txt --title "Blood count" --as alice
# A doctor stores one for a patient of the same hospital
carecord record add result.txt --title "Result" --patient maria --as doctor-a

## record list
carecord record list --as alice
# Take the first id, for other commands
RECORD=$(carecord record list --as alice -o json | jq -r '.records[0].id')

## record open
carecord record open "$RECORD" --as alice
carecord record open "$RECORD" --out copy.txt --as alice

## record title
carecord record title "$RECORD" "Blood count, March" --as alice

## record search
carecord record search haemoglobin --as alice

## record hide
carecord record hide "$RECORD" --as alice

## record unhide
carecord record unhide "$RECORD" --as alice

## consent grant
# All records, for a week
carecord consent grant --to doctor-b --days 7 --as alice
# One record
carecord consent grant --to doctor-b --record "$RECORD" --as alice

## consent list
carecord consent list --as alice
GRANT=$(carecord consent list --as alice -o json | jq -r '.grants[0].id')

## consent permissions
carecord consent permissions --as doctor-b

## consent explain
# Could doctor-b open this record, and why?
carecord consent explain "$RECORD" --by doctor-b --as alice

## consent revoke
# One grant
carecord consent revoke "$GRANT" --as alice
# All access of one person
carecord consent revoke --from doctor-b --as alice

## consent request
carecord consent request --patient maria --days 14 --as doctor-b

## consent requests
carecord consent requests --as maria

## consent approve
# The id can be left out if there is only one request
carecord consent approve --as maria

## emergency name
# The doctor's hospital designates them, and a second one approves
carecord emergency name doctor-b --as registrar-b
carecord emergency name doctor-b --as registrar-a

## emergency declare
carecord emergency declare "found unconscious" --patient alice --as doctor-b

## emergency open
carecord emergency open "$RECORD" --out urgent.txt --as doctor-b

## audit list
# Who has accessed my records?
carecord audit list --as alice
carecord audit list --record "$RECORD" --days 7 --as alice

## audit allow
carecord audit allow --to auditor --back 30 --as alice

echo "birth certificate" >birth.txt

## guardian propose
# A second organisation then approves, and the guardian accepts
carecord guardian propose maria --by alice --basis parent --evidence birth.txt \
  --days 3000 --as registrar-a

## guardian approve
carecord guardian approve maria --by alice --as registrar-b

## guardian accept
carecord guardian accept maria --as alice

## money issue
# Once: registrars of two organisations set up the token
carecord money init --out rules.json --as registrar-a
carecord money approve rules.json --as registrar-b
# Each issue needs both of them too
carecord money issue 10000 --to alice --out alice.money --as registrar-a
carecord money approve alice.money --as registrar-b

## visit offer
# Once: a registrar certifies the doctor, who sets a fee per minute
carecord visit qualify doctor-a general --as registrar-a
carecord visit profile --rate 60 --as doctor-a
# A slot of 30 minutes, in an hour
carecord visit offer --in 60 --minutes 30 --as doctor-a

## visit request
# After a doctor has run `visit offer`
carecord visit request general --budget 2000 --as alice
# A registrar matches requests to slots, and both sides agree
carecord visit match general --as registrar-a
carecord visit accept --as doctor-a
# This takes a deposit in CARE: see `carecord money issue --help`
carecord visit confirm --as alice

## claim plan
# Members pay a fifth of each claim
carecord claim plan --hospital HospitalA --share 20 --currency USD \
  --out plan.json --as insurer-clerk

## claim enroll
carecord claim enroll alice --plan plan.json --back 30 --as insurer-clerk

carecord claim payee doctor-a --plan plan.json --as registrar-a
jq -n --arg day "$(date -uI)" '{
  resourceType: "Claim", id: "visit", status: "active", use: "claim", created: $day, patient: {reference: "Patient/1"},
  total: {value: 180, currency: "USD"},
  item: [{
    sequence: 1, servicedDate: $day, net: {value: 180, currency: "USD"},
    productOrService: {coding: [{system: "http://snomed.info/sct", code: "185349003"}]}
  }]
}' >claim.json

## claim submit
# The patient first lets the insurer read her claims
carecord consent grant --to Insurer --purpose HPAYMT --as alice
# claim.json is a FHIR Claim
carecord claim submit claim.json --patient alice --plan plan.json --as doctor-a

## claim adjudicate
carecord claim adjudicate --plan plan.json --as insurer-clerk

## claim list
carecord claim list --as alice
carecord claim list --plan plan.json --as insurer-clerk

## record erase
carecord record erase "$RECORD" --as alice

## block list
carecord block list

## explain
carecord explain CR-VLT-031
carecord explain CarecordNodeDown

## completion
# Add this line to ~/.bashrc
eval "$(carecord completion bash)"

## network down
# Stop one node
carecord network down --node insurer
# Stop everything. `network up --detach` starts it again
carecord network down

## network up
# Start the network in ./carecord-network again, in the background
carecord network up --detach

## network remove
carecord network remove
